namespace Actors.Tests.Support;

/// <summary>Finds the machine's own server programs. A test skips if one is missing, which <c>.ci/run</c> does not allow.</summary>
public static class ServerBinaries
{
    private static readonly string[] Path = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(System.IO.Path.PathSeparator);

    public const string PostgresMissing = "PostgreSQL's programs are missing. Install them (Debian: apt-get install postgresql) to run this test.";

    public const string RedisMissing = "redis-server is missing. Install it (Debian: apt-get install redis-server) to run this test.";

    public const string EtcdMissing = "etcd is missing. Install it (Debian: apt-get install etcd-server) to run this.";

    public const string NginxMissing = "nginx is missing. Install it (Debian: apt-get install nginx-light) to run this test.";

    public const string PgBouncerMissing = "PgBouncer is missing. Install it (Debian: apt-get install pgbouncer) to run this test.";

    public const string ChromiumMissing =
        "Chromium is missing. Install it (Debian: apt-get install chromium-headless-shell) to run this test.";

    public const string FaketimeMissing = "faketime is missing. Install it (Debian: apt-get install faketime) to run this test.";

    private const string HeadlessShell = "chromium-headless-shell";

    /// <summary>The folder with <c>initdb</c> and <c>postgres</c>, the newest version first; null when missing.</summary>
    public static string? FindPostgres()
    {
        Tier.RequireSecond("PostgreSQL");
        const string versioned = "/usr/lib/postgresql";
        var folders = Directory.Exists(versioned)
            ? Directory.GetDirectories(versioned).OrderByDescending(folder => int.TryParse(System.IO.Path.GetFileName(folder), out var version) ? version : 0)
                .Select(folder => System.IO.Path.Combine(folder, "bin"))
            : [];
        return folders.Concat(Path).FirstOrDefault(folder => Has(folder, "initdb") && Has(folder, "postgres"));
    }

    /// <summary>The path of <c>redis-server</c>; null when missing.</summary>
    public static string? FindRedis() => Find("redis-server");

    /// <summary>The path of <c>etcd</c>; null when missing.</summary>
    public static string? FindEtcd() => Find("etcd");

    /// <summary>The path of <c>nginx</c>, which Debian keeps where only root looks; null when missing.</summary>
    public static string? FindNginx() => Find("nginx");

    /// <summary>The path of <c>pgbouncer</c>; null when missing.</summary>
    public static string? FindPgBouncer() => Find("pgbouncer");

    /// <summary>The path of Chromium; null when missing. Its headless shell opens a tab with much less work.</summary>
    public static string? FindChromium() => Find(IsOnPath(HeadlessShell) ? HeadlessShell : "chromium");

    /// <summary>The path of the library that gives a process another clock, for <c>LD_PRELOAD</c>; null when missing.</summary>
    public static string? FindFaketime()
    {
        Tier.RequireSecond("faketime");
        const string libraries = "/usr/lib";
        var folders = Directory.Exists(libraries) ? Directory.GetDirectories(libraries).Select(folder => System.IO.Path.Combine(folder, "faketime")) : [];
        return folders.Select(folder => System.IO.Path.Combine(folder, "libfaketimeMT.so.1")).FirstOrDefault(File.Exists);
    }

    /// <summary>Whether a program can be started by its name.</summary>
    public static bool IsOnPath(string program)
    {
        Tier.RequireSecond(program);
        return Path.Any(folder => Has(folder, program) || Has(folder, $"{program}.exe"));
    }

    private static string? Find(string program)
    {
        Tier.RequireSecond(program);
        var found = Path.Append("/usr/sbin").FirstOrDefault(folder => Has(folder, program));
        return found is null ? null : System.IO.Path.Combine(found, program);
    }

    private static bool Has(string folder, string program) => folder.Length > 0 && File.Exists(System.IO.Path.Combine(folder, program));
}
