using System.Runtime.Loader;

/// <summary>
/// Lets a silo find this application's assemblies. The silo's own come first: .NET also asks here if they are older than those that the
/// application was compiled against, and accepts the answer.
/// </summary>
internal static class StartupHook
{
    public static void Initialize()
    {
        string[] folders = [AppContext.BaseDirectory, Path.GetDirectoryName(typeof(StartupHook).Assembly.Location)!];
        AssemblyLoadContext.Default.Resolving += (context, name) =>
        {
            var path = folders.Select(folder => Path.Combine(folder, $"{name.Name}.dll")).FirstOrDefault(File.Exists);
            return path is null ? null : context.LoadFromAssemblyPath(path);
        };
    }
}
