using System.CommandLine;
using System.Security.Cryptography;
using System.Text;

namespace Actors.Cli;

/// <summary><c>actors init</c>: creates the secrets that a node needs outside Development, and prints its settings.</summary>
internal static class InitCommand
{
    private const int SecretBytes = 32;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    internal static Command Create()
    {
        var folder = new Argument<string>("folder")
        {
            Description = "The folder for the token, the key and the data. It must outlast deployments.",
            DefaultValueFactory = _ => ".",
        };
        var init = new Command("init", "Creates the owner's token and the key for secrets, and prints the settings for production.")
        {
            folder,
        };
        init.SetAction(parsed =>
        {
            if (string.IsNullOrWhiteSpace(parsed.GetValue(folder))) throw new UsageException("The folder is empty. Use its path.");
            foreach (var setting in Initialize(Path.GetFullPath(parsed.GetValue(folder)!), Messages.Write)) Console.Out.WriteLine(setting);
            return ExitCodes.Done;
        });
        return init;
    }

    /// <summary>Creates the files that are missing, and returns the settings as environment variables.</summary>
    internal static string[] Initialize(string folder, Action<string> report)
    {
        var (token, key) = (Path.Combine(folder, "owner.token"), Path.Combine(folder, "secrets.key"));
        try
        {
            if (OperatingSystem.IsWindows()) Directory.CreateDirectory(folder);
            else Directory.CreateDirectory(folder, OwnerOnly | UnixFileMode.UserExecute);
            report(CreateIfMissing(token, Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretBytes))));
            report(CreateIfMissing(key, Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretBytes))));
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"The files cannot be created in '{folder}': {fault.Message} Use a folder to which you may write.");
        }

        report("The node's user must be able to read both files. All instances need the same ones. Keep a copy of the key apart from the "
            + "backups: without it, encrypted records are lost. If the node already has a store, keep its folder as Actors__Data. "
            + "Set these variables:");
        return
        [
            $"Actors__Security__OwnerTokenFile={token}",
            $"Actors__Storage__SecretKeys__0_FILE={key}",
            $"Actors__Data={Path.Combine(folder, "data")}",
        ];
    }

    private static string CreateIfMissing(string path, string secret)
    {
        if (File.Exists(path))
        {
            if (new FileInfo(path).Length > 0) return $"Kept {path}.";
            throw new UsageException($"The file '{path}' is empty. Restore it from its copy. If it has never been used, delete it.");
        }

        // CreateNew fails if another process has created the file meanwhile, so no secret is ever replaced.
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = OwnerOnly;
        using var file = new FileStream(path, options);
        file.Write(Encoding.ASCII.GetBytes($"{secret}\n"));
        file.Flush(flushToDisk: true);
        return $"Created {path}.";
    }
}
