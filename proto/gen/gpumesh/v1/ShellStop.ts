// Original file: proto/gpumesh/v1/remote-shell.proto


export interface ShellStop {
}

export interface ShellStop__Output {
}
