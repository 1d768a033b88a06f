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

/// <summary>An application can update Npgsql beyond the version that our packages are compiled against.</summary>
[SecondTier]
public sealed class NewestNpgsqlTests(SharedPostgres postgres) : IDisposable
{
    private const string Npgsql = "Npgsql";

    private static readonly string Newest = Path.Combine(AppContext.BaseDirectory, "newest-npgsql");

    private readonly string _silo = Directory.CreateTempSubdirectory("actors-npgsql-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_silo, recursive: true);

    // A commit also uses the private members that CommitConnection names.
    [Fact]
    public async Task A_silo_joins_and_commits()
    {
        CopySiloWithNewestNpgsql();
        await using var silo = NodeProcess.Silo(new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Postgres",
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync(Cancel),
        });
        silo.OtherBuild = _silo;
        await silo.StartAsync(Cancel);

        using var written = await silo.Http.PutAsJsonAsync("/v1/entities/document/a", new { n = 1 }, Cancel);

        Assert.Equal(HttpStatusCode.Created, written.StatusCode);
    }

    // The runtime looks for a member only when it compiles the caller, so a silo misses those of backups, moves and faults.
    [Fact]
    public void Every_type_and_member_that_our_assemblies_use_exists()
    {
        var context = new NewestContext();
        var ours = Directory.GetDirectories(Path.Combine(Repository.Root, "src")).Select(Path.GetFileName);
        var files = ours.Select(name => Path.Combine(AppContext.BaseDirectory, $"{name}.dll")).Where(File.Exists);
        var uses = files.SelectMany(file => UsesOfNpgsql(file, context)).ToList();

        Assert.NotEmpty(uses);
        Assert.All(uses, use => Assert.NotNull(use.Module.ResolveMember(use.Token, [typeof(object)], [typeof(object)])));
    }

    private static List<Use> UsesOfNpgsql(string file, NewestContext context)
    {
        using var image = new PEReader(File.OpenRead(file));
        var metadata = image.GetMetadataReader();
        var types = metadata.TypeReferences.Select(type => (EntityHandle)type).Where(type => IsOfNpgsql(metadata, type));
        var members = metadata.MemberReferences.Where(member => IsOfNpgsql(metadata, metadata.GetMemberReference(member).Parent));
        List<EntityHandle> handles = [.. types, .. members.Select(member => (EntityHandle)member)];
        if (handles.Count == 0) return [];

        var module = context.LoadFromAssemblyPath(file).ManifestModule;
        return [.. handles.Select(handle => new Use(module, MetadataTokens.GetToken(handle)))];
    }

    private static bool IsOfNpgsql(MetadataReader metadata, EntityHandle handle)
    {
        switch (handle.Kind)
        {
            case HandleKind.AssemblyReference:
                return metadata.GetString(metadata.GetAssemblyReference((AssemblyReferenceHandle)handle).Name) == Npgsql;
            case HandleKind.TypeReference:
                return IsOfNpgsql(metadata, metadata.GetTypeReference((TypeReferenceHandle)handle).ResolutionScope);
            case HandleKind.TypeSpecification:
                var signature = metadata.GetBlobReader(metadata.GetTypeSpecification((TypeSpecificationHandle)handle).Signature);
                if (signature.ReadSignatureTypeCode() != SignatureTypeCode.GenericTypeInstance) return false;

                // Whether it is a class or a struct.
                signature.ReadSignatureTypeCode();
                return IsOfNpgsql(metadata, signature.ReadTypeHandle());
            default:
                return false;
        }
    }

    /// <summary>Leaves what the build of an application with the newest Npgsql would.</summary>
    private void CopySiloWithNewestNpgsql()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var built = Path.Combine(output.Parent!.Parent!.FullName, "Actors.Silo", output.Name);
        foreach (var file in Directory.GetFiles(built)) File.Copy(file, Path.Combine(_silo, Path.GetFileName(file)));

        // The host prefers a file of the application to that of the shared framework only if the manifest lists a higher version.
        var assemblies = new JsonObject();
        foreach (var file in Directory.GetFiles(Newest))
        {
            File.Copy(file, Path.Combine(_silo, Path.GetFileName(file)), overwrite: true);
            assemblies[Path.GetFileName(file)] = new JsonObject
            {
                ["assemblyVersion"] = $"{AssemblyName.GetAssemblyName(file).Version}",
                ["fileVersion"] = FileVersionInfo.GetVersionInfo(file).FileVersion,
            };
        }

        var path = Path.Combine(_silo, "Actors.Silo.deps.json");
        var manifest = JsonNode.Parse(File.ReadAllText(path))!;
        var packages = manifest["targets"]!.AsObject().Single().Value!.AsObject();
        packages.Single(package => package.Key.StartsWith($"{Npgsql}/", StringComparison.Ordinal)).Value!["runtime"] = assemblies;
        File.WriteAllText(path, manifest.ToJsonString());
    }

    private sealed record Use(Module Module, int Token);

    private sealed class NewestContext() : AssemblyLoadContext("newest Npgsql")
    {
        protected override Assembly? Load(AssemblyName assemblyName)
        {
            var file = Path.Combine(Newest, $"{assemblyName.Name}.dll");
            return File.Exists(file) ? LoadFromAssemblyPath(file) : null;
        }
    }
}
