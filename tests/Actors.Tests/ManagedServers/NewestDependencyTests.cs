using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.Loader;
using System.Text.Json.Nodes;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.ManagedServers;

/// <summary>An application can update Npgsql and StackExchange.Redis beyond the versions that our packages are compiled against.</summary>
[SecondTier]
[Collection(LongestFirst.AlsoBesideLast)]
public sealed class NewestDependencyTests(SharedPostgres postgres) : IDisposable
{
    private const string Npgsql = "Npgsql";
    private const string Redis = "StackExchange.Redis";

    private static readonly string Newest = Path.Combine(AppContext.BaseDirectory, "newest");

    private readonly TempFolder _silo = new();

    public void Dispose() => _silo.Dispose();

    // A commit also uses the private members that CommitConnection names.
    [Theory]
    [InlineData("Postgres")]
    [InlineData("Redis")]
    public async Task A_silo_joins_and_commits(string clustering)
    {
        var needsRedis = clustering == "Redis";
        await using var redis = needsRedis ? await RedisServer.TryStartAsync(Cancel) : null;
        Assert.SkipWhen(needsRedis && redis is null, ServerBinaries.RedisMissing);
        CopySiloWithNewestDependencies();
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = clustering,
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync(Cancel),
        };
        if (redis is not null) settings["ConnectionStrings:actors-redis"] = redis.ConnectionString;
        await using var silo = NodeProcess.Silo(settings);
        silo.OtherBuild = _silo.Path;
        await silo.StartAsync(Cancel);

        using var written = await silo.Http.PutAsJsonAsync("/v1/entities/document/a", new { n = 1 }, Cancel);

        Assert.Equal(HttpStatusCode.Created, written.StatusCode);
    }

    // The runtime looks for a member only when it compiles the caller, so a silo misses those of backups, moves and faults.
    [Fact]
    public void Every_type_and_member_that_our_assemblies_and_the_providers_of_Orleans_use_exists()
    {
        var context = new NewestContext();
        var ours = Directory.GetDirectories(Path.Combine(Repository.Root, "src")).Select(Path.GetFileName);
        var names = ours.Append("Orleans.Clustering.Redis");
        var files = names.Select(name => Path.Combine(AppContext.BaseDirectory, $"{name}.dll")).Where(File.Exists);
        var uses = files.SelectMany(file => UsesOfNewest(file, context)).ToList();

        Assert.Contains(uses, use => use.Module.Name == "Orleans.Clustering.Redis.dll");
        Assert.All(uses, use => Assert.NotNull(use.Module.ResolveMember(use.Token, [typeof(object)], [typeof(object)])));
    }

    private static List<Use> UsesOfNewest(string file, NewestContext context)
    {
        using var image = new PEReader(File.OpenRead(file));
        var metadata = image.GetMetadataReader();
        var types = metadata.TypeReferences.Select(type => (EntityHandle)type).Where(type => IsOfNewest(metadata, type));
        var members = metadata.MemberReferences.Where(member => IsOfNewest(metadata, metadata.GetMemberReference(member).Parent));
        List<EntityHandle> handles = [.. types, .. members.Select(member => (EntityHandle)member)];
        if (handles.Count == 0) return [];

        var module = context.LoadFromAssemblyPath(file).ManifestModule;
        return [.. handles.Select(handle => new Use(module, MetadataTokens.GetToken(handle)))];
    }

    private static bool IsOfNewest(MetadataReader metadata, EntityHandle handle)
    {
        switch (handle.Kind)
        {
            case HandleKind.AssemblyReference:
                return metadata.GetString(metadata.GetAssemblyReference((AssemblyReferenceHandle)handle).Name) is Npgsql or Redis;
            case HandleKind.TypeReference:
                return IsOfNewest(metadata, metadata.GetTypeReference((TypeReferenceHandle)handle).ResolutionScope);
            case HandleKind.TypeSpecification:
                var signature = metadata.GetBlobReader(metadata.GetTypeSpecification((TypeSpecificationHandle)handle).Signature);
                if (signature.ReadSignatureTypeCode() != SignatureTypeCode.GenericTypeInstance) return false;

                // Whether it is a class or a struct.
                signature.ReadSignatureTypeCode();
                return IsOfNewest(metadata, signature.ReadTypeHandle());
            default:
                return false;
        }
    }

    /// <summary>Leaves what the build of an application with the newest versions would.</summary>
    private void CopySiloWithNewestDependencies()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var built = Path.Combine(output.Parent!.Parent!.FullName, "Actors.Silo", output.Name);
        foreach (var file in Directory.GetFiles(built)) File.Copy(file, _silo.Combine(Path.GetFileName(file)));

        // The host prefers a file of the application to that of the shared framework only if the manifest lists a higher version.
        var assemblies = new JsonObject();
        foreach (var file in Directory.GetFiles(Newest))
        {
            File.Copy(file, _silo.Combine(Path.GetFileName(file)), overwrite: true);
            assemblies[Path.GetFileName(file)] = new JsonObject
            {
                ["assemblyVersion"] = $"{AssemblyName.GetAssemblyName(file).Version}",
                ["fileVersion"] = FileVersionInfo.GetVersionInfo(file).FileVersion,
            };
        }

        var path = _silo.Combine("Actors.Silo.deps.json");
        var manifest = JsonNode.Parse(File.ReadAllText(path))!;
        var packages = manifest["targets"]!.AsObject().Single().Value!.AsObject();
        PackageOf(Npgsql)["runtime"] = assemblies;
        PackageOf(Redis).Remove("runtime");
        File.WriteAllText(path, manifest.ToJsonString());

        JsonObject PackageOf(string id)
            => packages.Single(package => package.Key.StartsWith($"{id}/", StringComparison.Ordinal)).Value!.AsObject();
    }

    private sealed record Use(Module Module, int Token);

    private sealed class NewestContext() : AssemblyLoadContext("newest dependencies")
    {
        protected override Assembly? Load(AssemblyName assemblyName)
        {
            var file = Path.Combine(Newest, $"{assemblyName.Name}.dll");
            return File.Exists(file) ? LoadFromAssemblyPath(file) : null;
        }
    }
}
