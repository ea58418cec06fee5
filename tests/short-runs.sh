# Settings of .NET for builds and tests, whose processes are short-lived. Other scripts include this file.

# What runs only for seconds mostly compiles. So only what is called often (0x400 times, not 30) is compiled once more, and not twice.
# Compiled code is writable, because .NET's protection of it costs a sixth of a start. The build saves a third of its processor time, too.
export DOTNET_TieredPGO="${DOTNET_TieredPGO:-0}" DOTNET_TC_CallCountThreshold="${DOTNET_TC_CallCountThreshold:-400}"
export DOTNET_EnableWriteXorExecute="${DOTNET_EnableWriteXorExecute:-0}"

# Garbage is collected after each 64 MiB (in hexadecimal), which saves an eighth of a build, and a quarter of the tests of random histories.
export DOTNET_GCgen0size="${DOTNET_GCgen0size:-4000000}"

# Each program's output folder has all its libraries. Hard links save a build of the solution from writing about 3 GB of copies.
export CreateHardLinksForCopyLocalIfPossible="${CreateHardLinksForCopyLocalIfPossible:-true}"
