# What a developer does before the cluster exists.

# create TEMPLATE NAME. The project uses the libraries of this build; InstallationTests covers their packages.
create() {
    env dotnet new install "$repository/sdk/Coordination.Templates/templates/$1" > "$2-build.log"
    env dotnet new "coordination-$1" -o "$2" --no-update-check >> "$2-build.log"
    local libraries="<Reference Include=\"$(built Tickets)/*.dll\" Exclude=\"$(built Tickets)/Tickets.dll\" />"
    sed -i -e '/PackageReference/d' -e "s|</ItemGroup>|$libraries&|" "$2/$2.csproj"
}

compile() { env dotnet build "$1" --output "$1/out" --disable-build-servers --property:NuGetAudit=false >> "$1-build.log"; }

start_dev_mode() { start dev "$(built Coordination.Tool)/Coordination.Tool" --dev; logs dev 127.0.0.1:8080; }

# Prints the last command that dev mode has proposed.
proposed_command() { grep -o 'coordctl app add.*' dev.log | tail -n 1; }
