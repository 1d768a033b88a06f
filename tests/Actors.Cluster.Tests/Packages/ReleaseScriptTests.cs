using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Packages;

/// <summary>What <c>.ci/release</c> publishes, in a small repository. The programs that would upload only note their arguments.</summary>
/// <remarks>The feed is a folder, which curl reads.</remarks>
[SecondTier]
public sealed class ReleaseScriptTests
{
    private const string TaggedAndBuilt = """
        mkdir -p bin tree/{.ci,src/One,deploy/helm/actors,tests/Actors.Faults,tests/releases/{1.9.0,1.10.0}}
        for program in dotnet docker helm sleep; do
            printf '#!/bin/sh\necho "%s $*" >>../calls\n[ "$1" != "${FAILING-}" ]\n' $program >bin/$program
        done
        chmod +x bin/* && touch calls
        export PATH=$PWD/bin:$PATH NUGET_API_KEY=key REGISTRY=registry/team REGISTRY_USER=me REGISTRY_PASSWORD=secret

        feed=$PWD/feed
        mkdir -p feed/{actors.one,other.actors}/1.10.0
        printf '{"resources":[{"@id":"file://%s/","@type":"PackageBaseAddress/3.0.0"}]}' "$feed" >feed/index.json
        export NUGET_FEED=file://$feed/index.json
        serve() { echo "<repository type=\"git\" commit=\"$2\" />" >"$feed/$1/1.10.0/$1.nuspec"; }

        cd tree
        cp "$script" .ci
        echo artifacts >.gitignore
        echo '<Version>1.10.0</Version>' >Directory.Build.props
        echo '## [1.10.0] - 2027-01-01' >CHANGELOG.md
        echo '#nullable enable' >src/One/PublicAPI.Unshipped.txt
        echo 'PreviousRelease Last { get; } = new("abc", "1.9.0");' >tests/Actors.Faults/PreviousRelease.cs
        printf 'version: 1.10.0\nappVersion: 1.10.0\n' >deploy/helm/actors/Chart.yaml
        export GIT_CONFIG_GLOBAL=/dev/null
        commit() { git add -A && git -c user.name=me -c user.email=me@example.com commit --allow-empty -qm next; }
        tag=v1.10.0
        git init -q && commit && git tag $tag

        mkdir -p artifacts/release/{packages,chart,images}
        git rev-parse HEAD | tee artifacts/release/{packages,chart,images}/commit
        touch artifacts/release/packages/{Actors.One.1.10.0.{nupkg,snupkg},Other.Actors.1.10.0.nupkg}
        for id in actors.one other.actors; do serve $id "$(git rev-parse HEAD)"; done
        """;

    [Fact]
    public async Task Packages_go_first_and_then_the_images_and_the_chart()
    {
        var (output, uploads) = await PublishAsync("");

        Assert.Contains("Published 1.10.0.", output, StringComparison.Ordinal);
        string[] programs = [.. Enumerable.Repeat("dotnet", 3), .. Enumerable.Repeat("docker", 9), "helm"];
        Assert.Equal(programs, uploads.Select(upload => upload.Split(' ')[0]));
    }

    [Theory]
    [InlineData("silo")]
    [InlineData("client")]
    [InlineData("cli")]
    public async Task The_tag_of_an_image_serves_x64_and_Arm(string program)
    {
        var (output, uploads) = await PublishAsync("bash .ci/release images; cat ../calls");

        var image = $"registry/team/actors-{program}:1.10.0";
        Assert.Contains($"--platform linux/amd64 --file deploy/images/{program}.Dockerfile", output, StringComparison.Ordinal);
        Assert.Contains($"--platform linux/arm64 --file deploy/images/{program}.Dockerfile", output, StringComparison.Ordinal);
        string[] expected =
        [
            $"docker push {image}-amd64",
            $"docker push {image}-arm64",
            $"docker buildx imagetools create --tag {image} {image}-amd64 {image}-arm64",
        ];
        Assert.Equal(expected, uploads.Where(upload => upload.Contains(image, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("tag=v1.10.1", "Use the tag v1.10.0")]
    [InlineData("commit", "lacks the tag")]
    [InlineData("commit; git tag -f $tag", "'packages' has not succeeded on this commit")]
    [InlineData("FAILING=package bash .ci/release chart || true", "'chart' has not succeeded")]
    [InlineData("touch New.cs; bash .ci/release chart; rm New.cs", "'chart' has not succeeded")]
    [InlineData("touch New.cs", "The work tree has changes")]
    [InlineData("echo '## [Unreleased]' >CHANGELOG.md", "no dated section")]
    [InlineData("echo 'version: 1.10.0' >deploy/helm/actors/Chart.yaml", "another appVersion")]
    [InlineData("echo Member >>src/One/PublicAPI.Unshipped.txt", "not marked as released")]
    [InlineData("rmdir tests/releases/1.10.0", "is not recorded")]
    [InlineData("mkdir tests/releases/1.9.1", "The release before 1.10.0 is 1.9.1")]
    [InlineData("NUGET_FEED=", "NUGET_FEED is not set")]
    [InlineData("echo '{\"resources\":[]}' >$feed/index.json", "does not say where its packages are")]
    [InlineData("REGISTRY=oci://registry", "REGISTRY has a scheme")]
    [InlineData("export FAILING=login", "Exit code 1")]
    public async Task A_mistake_publishes_nothing(string mistake, string message)
    {
        var (output, uploads) = await PublishAsync(mistake);

        Assert.Contains(message, output, StringComparison.Ordinal);
        Assert.Empty(uploads);
    }

    [Fact]
    public async Task A_version_that_the_feed_refuses_replaces_no_image()
    {
        var (output, uploads) = await PublishAsync("export FAILING=nuget");

        Assert.Contains("repeat with RESUME_COMMIT=", output, StringComparison.Ordinal);
        Assert.Contains("/Other.Actors.1.10.0.nupkg", Assert.Single(uploads), StringComparison.Ordinal);
    }

    // Every push succeeds here, as it does for a reserved id with --skip-duplicate, and for a package that fails its validation.
    [Theory]
    [InlineData("rm -r $feed/actors.one", "The feed does not serve Actors.One 1.10.0.", 3)]
    [InlineData("rm -r $feed/other.actors; export RESUME_COMMIT=$(git rev-parse HEAD)", "does not serve Other.Actors 1.10.0.", 1)]
    [InlineData("serve actors.one another", "The feed's Actors.One 1.10.0 is not from this commit.", 3)]
    public async Task A_package_that_the_feed_does_not_serve_fails_the_release(string fault, string message, int pushes)
    {
        var (output, uploads) = await PublishAsync(fault);

        Assert.Contains(message, output, StringComparison.Ordinal);
        Assert.Contains("Exit code 1", output, StringComparison.Ordinal);
        Assert.Equal(pushes, uploads.Length);
        Assert.All(uploads, upload => Assert.StartsWith("dotnet nuget push", upload, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_release_waits_while_the_feed_validates_a_package()
    {
        var (output, _) = await PublishAsync("""
            mv $feed/actors.one $feed/validating
            echo "mv $feed/validating $feed/actors.one" >>../bin/sleep
            """);

        Assert.Contains("Waiting for Actors.One\nPublished 1.10.0.", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("$(git rev-parse HEAD)", true)]
    [InlineData("another", false)]
    public async Task Only_the_named_commit_skips_packages_that_the_feed_has(string commit, bool skips)
    {
        var (_, uploads) = await PublishAsync($"export RESUME_COMMIT={commit}");

        Assert.Equal(skips, uploads[0].Contains("--skip-duplicate", StringComparison.Ordinal));
    }

    private static async Task<(string Output, string[] Uploads)> PublishAsync(string change)
    {
        Requires.Linux("git", "curl", "jq");
        await using var machine = new UserMachine();
        var output = await machine.RunAsync($"""
            script='{Repository.Root}/.ci/release'
            {TaggedAndBuilt}
            {change}
            bash .ci/release publish $tag || echo "Exit code $?"
            """, Cancel);

        var calls = await File.ReadAllLinesAsync(Path.Combine(machine.Folder, "calls"), Cancel);
        return (output, [.. calls.Where(IsUpload)]);
    }

    private static bool IsUpload(string call)
        => call.Contains(" push ", StringComparison.Ordinal) || call.Contains(" imagetools ", StringComparison.Ordinal);
}
