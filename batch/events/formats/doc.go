// Package formats defines and recognises the formats of other systems. Each family has its own small file.
package formats
