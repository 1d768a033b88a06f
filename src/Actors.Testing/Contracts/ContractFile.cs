using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Testing.Contracts;

/// <summary>Reads and writes the file of a contract.</summary>
internal sealed record ContractFile(string Path)
{
    private const int BytesMax = 16 * 1024 * 1024;

    // Deterministic builds replace the root of the repository with this in the paths of source files.
    private const string MappedRoot = "/_";

    private static readonly JsonSerializerOptions Options = new(ActorsJson.Options)
    {
        AllowTrailingCommas = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        NewLine = "\n",
        ReadCommentHandling = JsonCommentHandling.Skip,
        WriteIndented = true,
    };

    internal static ContractFile Locate(string path, string sourceFile)
    {
        if (System.IO.Path.IsPathRooted(path)) return new ContractFile(path);
        var source = File.Exists(sourceFile) ? sourceFile : FindMapped(sourceFile);
        if (source is null)
        {
            throw new ActorsContractException(
                $"'{path}' is relative to the source file '{sourceFile}', which is not on this machine. Pass an absolute path.");
        }

        return new ContractFile(System.IO.Path.GetFullPath(path, System.IO.Path.GetDirectoryName(System.IO.Path.GetFullPath(source))!));
    }

    internal static bool AreEqual(Contract one, Contract other)
        => JsonElement.DeepEquals(JsonSerializer.SerializeToElement(one, Options), JsonSerializer.SerializeToElement(other, Options));

    /// <summary>Returns null if there is no file.</summary>
    internal Contract? Read()
    {
        if (Directory.Exists(Path)) throw Invalid("It is a folder.");
        if (!File.Exists(Path)) return null;
        if (new FileInfo(Path).Length > BytesMax) throw Invalid($"It has more than {BytesMax / 1024 / 1024} MiB.");
        try
        {
            var contract = JsonSerializer.Deserialize<Contract>(File.ReadAllText(Path), Options);
            return contract is not null && IsComplete(contract) ? contract : throw Invalid("It is empty, or has a null or an empty name.");
        }
        catch (JsonException exception)
        {
            throw Invalid(
                $"Line {exception.LineNumber + 1} has invalid JSON or an unexpected value, at {exception.Path ?? "$"}.", exception);
        }
    }

    internal void Write(Contract contract)
    {
        // A test that is killed must not leave half a contract.
        var draft = $"{Path}.{Guid.NewGuid():N}.tmp";
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(Path)!);
        File.WriteAllText(draft, JsonSerializer.Serialize(contract, Options) + "\n");
        File.Move(draft, Path, overwrite: true);
    }

    private static bool IsComplete(Contract contract)
    {
        if (contract.Stored.Count == 0 || contract.Types.Values.Any(type => type is null)) return false;
        var names = contract.Types.Values.SelectMany(type => new IEnumerable<string>?[]
        {
            type.Members?.Values, type.Derived?.Values, type.Values, type.FormerNames, type.Removed, type.Computed,
        });
        return !names.SelectMany(some => some ?? []).Concat(contract.Stored.Values).Any(string.IsNullOrEmpty);
    }

    private static string? FindMapped(string sourceFile)
    {
        if (!sourceFile.StartsWith(MappedRoot, StringComparison.Ordinal)) return null;
        var relative = sourceFile[(sourceFile.IndexOf('/', 1) + 1)..];
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            var candidate = System.IO.Path.Combine(folder.FullName, relative);
            if (File.Exists(candidate)) return candidate;
        }

        return null;
    }

    private ActorsContractException Invalid(string fault, Exception? cause = null)
        => new($"'{Path}' is not a valid contract. {fault} It was not changed. Restore it from version control.", cause);
}
