using System.Collections;
using System.Collections.Concurrent;
using Actors.Input;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Hosting;

/// <summary>
/// Reads settings from files, as the secrets of Docker and Kubernetes need it. If <c>ConnectionStrings__actors_postgres_FILE</c> is the path of a file, the
/// file contains the value of <c>ConnectionStrings__actors_postgres</c>.
/// </summary>
public static class SettingsFiles
{
    private const string Suffix = "_FILE";

    /// <summary>The limit of a secret in Kubernetes.</summary>
    private const int SecretBytesMax = 1024 * 1024;

    /// <summary>
    /// Reads the files that environment variables name, if the application reads settings from environment variables. They are read once, when the
    /// application starts. <c>AddActorsServer</c>, <c>AddActorsClient</c> and <c>AddActorsHttp</c> call this.
    /// </summary>
    /// <example>
    /// <code>
    /// var builder = WebApplication.CreateBuilder(args);
    /// builder.AddSettingsFiles();
    /// builder.Services.AddNpgsqlDataSource(builder.Configuration.GetConnectionString("orders")!);
    /// </code>
    /// </example>
    public static void AddSettingsFiles(this IHostApplicationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        AddTo(builder.Configuration, builder.Services);
    }

    /// <summary>Does the same for a silo in a host of the application, if a variable names a file with a setting of Actors.</summary>
    internal static void AddIfNamed(IConfiguration configuration, IServiceCollection services)
    {
        // A further source makes the configuration load all others again, so it is added only where it is needed.
        var isNamed = Variables().Any(file => KnownSettings.Contains(file.Key));
        if (isNamed && configuration is IConfigurationBuilder builder) AddTo(builder, services);
    }

    private static void AddTo(IConfigurationBuilder configuration, IServiceCollection services)
    {
        var sources = configuration.Sources;
        if (sources.OfType<Source>().Any() || sources.LastOrDefault(source => source is EnvironmentVariablesConfigurationSource) is not { } variables) return;
        var files = new Source();
        sources.Insert(sources.IndexOf(variables) + 1, files);

        // The other invalid settings are reported at the start too.
        if (files.Faults.Count > 0) services.AddOptions<Source>().Validate(static _ => false, string.Join(Environment.NewLine, files.Faults)).ValidateOnStart();
    }

    /// <summary>Whether a setting is the path of a file with the value of another one.</summary>
    public static bool IsPath(string key) => key is not null && key.EndsWith(Suffix, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a setting is an environment variable that names a file, and files are read.</summary>
    internal static bool IsReadFromFile(IConfiguration configuration, string key)
    {
        var readsFiles = configuration is IConfigurationRoot root && root.Providers.OfType<Source>().Any();
        return readsFiles && IsPath(key) && Find(WithoutSuffix(key)) is not null;
    }

    /// <summary>Returns the setting whose value is in the file that this one names.</summary>
    internal static string WithoutSuffix(string key) => key[..^Suffix.Length];

    /// <summary>Returns the variable that names the file with a setting, and the file; null if the setting is not from a file.</summary>
    internal static (string Variable, string Path)? Find(string key) => Variables().Where(file => string.Equals(file.Key, key, StringComparison.OrdinalIgnoreCase))
        .Select(file => ((string, string)?)(file.Variable, file.Path)).FirstOrDefault();

    /// <summary>Returns the file from which a setting with this value was read; null if there is none.</summary>
    internal static string? FindPath(IConfiguration configuration, string value)
        => (configuration as IConfigurationRoot)?.Providers.OfType<Source>().FirstOrDefault()?.Paths.GetValueOrDefault(value);

    /// <summary>Returns the value in a file.</summary>
    internal static string Read(string path) => File.ReadAllText(path).TrimEnd('\r', '\n');

    // Other programs have such variables too, such as SSL_CERT_FILE. Ours are all in a section, which ends with two underscores.
    private static IEnumerable<(string Key, string Variable, string Path)> Variables()
        => from entry in Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
           let name = (string)entry.Key
           where IsPath(name) && name.Contains("__", StringComparison.Ordinal)
           select (name[..^Suffix.Length].Replace("__", ConfigurationPath.KeyDelimiter, StringComparison.Ordinal), name, (string)entry.Value!);

    private static bool IsInOurSections(string key)
        => key.StartsWith("Actors:", StringComparison.OrdinalIgnoreCase)
            || key.StartsWith("ConnectionStrings:", StringComparison.OrdinalIgnoreCase);

    /// <summary>False for a missing file, a device, a pipe and a long log, which a variable such as APP__LOG_FILE can name.</summary>
    private static bool MayHoldValue(string path)
        => File.Exists(path) && (File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path))
            is FileInfo { Exists: true, Length: > 0 and <= SecretBytesMax };

    private sealed class Source : ConfigurationProvider, IConfigurationSource
    {
        internal List<string> Faults { get; } = [];

        /// <summary>The files by their values.</summary>
        internal ConcurrentDictionary<string, string> Paths { get; } = new(StringComparer.Ordinal);

        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        /// <summary>A variable such as <c>Keys__0_FILE</c> would otherwise add the path of its file to the list.</summary>
        public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath)
            => base.GetChildKeys(earlierKeys.Where(key => !(IsPath(key) && key[..^Suffix.Length].All(char.IsAsciiDigit))), parentPath);

        public override void Load()
        {
            Faults.Clear();
            foreach (var (key, variable, path) in Variables())
            {
                // Only the application knows whether another variable names a value, or a file that it writes.
                if (TryLoad(key, variable, path) is { } fault && IsInOurSections(key)) Faults.Add(fault);
            }
        }

        /// <summary>Returns why the setting has not got the file's value, or null.</summary>
        private string? TryLoad(string key, string variable, string path)
        {
            var plain = WithoutSuffix(variable);
            try
            {
                if (!IsInOurSections(key) && !MayHoldValue(path)) return null;
                var value = Read(path);
                Paths[value] = path;
                if (Environment.GetEnvironmentVariable(plain) is not null) return $"Both {plain} and {variable} are set. Use only one of them.";
                if (value.Length == 0) return $"{variable} names the file '{path}', which is empty. Write the value of the setting into it.";
                Data[key] = value;
                return null;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
            {
                if (EchoedText.MaskPath(path) != path)
                {
                    return $"{variable} names no file. Its value is not shown, because it looks like a secret. "
                        + $"Use the path of a file, or set {plain} to the value.";
                }

                var cause = StrayCharacters.Explain(path) ?? exception.Message;
                return $"{variable} names the file '{EchoedText.Escape(path)}', which cannot be read: {cause}";
            }
        }
    }
}
