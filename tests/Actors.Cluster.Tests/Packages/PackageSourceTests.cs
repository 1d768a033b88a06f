namespace Actors.Cluster.Tests.Packages;

/// <summary>Where a new solution gets its packages. It starts last, because it would only wait for the installation.</summary>
[SecondTier]
[Collection(LongestFirst.Last)]
public sealed class PackageSourceTests(InstalledClone clone)
{
    // The stranger has the very version that the solution wants, in the source of all other packages.
    [Fact]
    public async Task A_strangers_package_of_the_same_id_is_not_installed()
    {
        var machine = await clone.InstallAsync();

        var output = await machine.RunAsync("""
            mkdir mapping && cd mapping
            export NUGET_PACKAGES=$PWD/cache
            dotnet new actors-app -n Shop
            mkdir stranger && mv Shop/actors-packages/Actors.Storage.Sqlite.* stranger
            echo '<configuration><packageSources><add key="nuget.org" value="stranger" /></packageSources></configuration>' >nuget.config
            dotnet restore Shop || echo "With the mapping: refused $(ls cache | grep -c actors.storage.sqlite)."
            sed -i.bak '/<packageSourceMapping>/,/<\/packageSourceMapping>/d' Shop/nuget.config
            dotnet restore Shop -p:NoWarn=NU1507 && echo "Without it: installed $(ls cache | grep -c actors.storage.sqlite)."
            """, Cancel);

        Assert.Contains("\nWith the mapping: refused 0.", output, StringComparison.Ordinal);
        Assert.Contains("\nWithout it: installed 1.", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_colleague_builds_the_solution_from_its_repository_alone_even_if_it_is_named_like_its_entity()
    {
        var machine = await clone.InstallAsync();

        var output = await machine.RunAsync("""
            mkdir team && cd team
            export NUGET_PACKAGES=$PWD/cache
            dotnet new actors-app -n Account -o mine
            dotnet new gitignore -o mine --force
            git -C mine init -q && git -C mine add -A && git -C mine -c user.name=me -c user.email=me@example.com commit -qm first
            git clone -q mine theirs && rm -rf mine
            dotnet build theirs -m:1 -nologo -v quiet
            cat cache/actors.server/*/.nupkg.metadata
            """, Cancel);

        Assert.Contains("/team/theirs/actors-packages\"", output, StringComparison.Ordinal);
    }

    // Nothing is asked of these sources, because the machine already has all packages.
    [Fact]
    public async Task The_clone_restores_on_a_machine_with_two_sources()
    {
        var machine = await clone.InstallAsync();

        var output = await machine.RunAsync($"""
            cp nuget.config two.config
            dotnet nuget add source https://127.0.0.1:{machine.Port}/one --name one --configfile two.config
            dotnet nuget add source https://127.0.0.1:{machine.Port}/two --name two --configfile two.config
            dotnet restore actors/src/Actors.Abstractions --configfile two.config -p:NuGetAudit=false
            """, Cancel);

        Assert.DoesNotContain("NU1507", output, StringComparison.Ordinal);
    }
}
