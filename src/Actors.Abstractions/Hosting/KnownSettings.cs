namespace Actors.Hosting;

/// <summary>
/// The settings of all packages and programs. Processes share their settings, so one that another process reads is no mistake. A test
/// compares this list with the manual, and the manual with what a server reads.
/// </summary>
internal static class KnownSettings
{
    private const string Item = "0";
    private const string FreeName = "NAME";

    /// <summary>"0" stands for any item of a list, and "NAME" for a name that the user chooses.</summary>
    internal static IReadOnlyList<string> All { get; } =
    [
        .. In("Actors", "ClusterId", "Data", "OrleansDashboard", "ServiceId"),
        .. In("Actors:Client", "AttemptTimeout", "CallTimeout", "ReadCacheBytesMax", "SessionTtl"),
        .. In("Actors:Clustering", "AllowUnsafe", "Provider", "SlowSiloTimeout", "StartTimeout"),
        .. In("Actors:Entities", "RequestRetention", "Types:NAME:Sliding", "Types:NAME:Ttl"),
        .. In("Actors:Http", "AllowPlain", "AllowUnauthenticated", "BodyBytesMax", "DrainSeconds", "RequestsMax", "Urls", "WaitsMax"),
        .. In("Actors:Jobs", "ConcurrencyMax"),
        .. In(
            "Actors:Leaders",
            "CandidatesMax", "IdleRetention", "Partitions:IdleRetention", "Partitions:MembersMax", "Partitions:RebalanceDelay"),
        .. In("Actors:Locks", "IdleRetention", "PollSlice", "ReattachWindow", "ReleaseLag", "RevokeGrace", "WaitersMax"),
        .. In("Actors:Logging", "Format"),
        .. In("Actors:Outbound", "Allow:0", "Proxy", "ProxyBypass:0", "SigningKeys:0"),
        .. In("Actors:Sagas", "ConcurrencyMax", "FinalConflictHosts:0", "KeySecret", "Lease", "Secrets:NAME", "TakeOversMax", "WaitPeriod"),
        .. In(
            "Actors:Security",
            "Certificates:AuthoritiesFile", "Certificates:Grants:0:Can:0", "Certificates:Grants:0:To", "Issuers:0:Audience",
            "Issuers:0:AuthoritiesFile", "Issuers:0:Grants:0:Can:0", "Issuers:0:Grants:0:To", "Issuers:0:Issuer", "Issuers:0:KeysFile",
            "Issuers:0:LifetimeMax", "Issuers:0:TokenFile", "OwnerTokenFile", "Tls:AuthoritiesFile", "Tls:CertificateFile", "Tls:KeyFile",
            "Tls:Mode"),
        .. In("Actors:ServiceTokens", "TokenFile", "Url"),
        .. In("Actors:Sessions", "EndedRetention", "LeasesMax", "NotesMax"),
        .. In("Actors:Silo", "Address", "AllowPlain", "GatewayPort", "ListenAddress", "Port"),
        .. In(
            "Actors:Storage",
            "AllowOtherCluster", "AllowTemporary", "AllowUnsafe", "BatchBytesMax", "BatchRowsMax", "BusyRetryMax", "Databases:0",
            "ExpectedId", "PlaceByDatabase", "Provider", "QueriesMax", "RestoreHold", "SecretKeys:0", "StartTimeout", "WaitingBytesMax",
            "WaitingCommandsMax", "WaitingReadsMax", "WaitingRowsMax"),
        .. In("Actors:Sweeping", "Concurrency", "EventRetention", "Period", "RowsMax", "Sweepers"),
        .. In("ConnectionStrings", "actors_postgres", "actors_redis"),
    ];

    /// <summary>Whether a key is a setting. So is a list or an item without members, whose reader says what it needs.</summary>
    internal static bool Contains(string key)
    {
        var given = SettingNames.Respell(key).Split(':');
        return All.Select(setting => setting.Split(':')).Any(known => Matches(given, known));
    }

    /// <summary>Returns the most similar setting, with the key's own items and names, and how many letters differ.</summary>
    internal static (string Setting, int Distance) FindNearest(string key)
    {
        var given = key.Replace("__", ":", StringComparison.Ordinal).Split(':');
        var letters = Letters(key);
        return All.Select(setting => Fill(setting.Split(':'), given))
            .Select(setting => (Setting: setting, Distance: Distance(Letters(setting), letters)))
            .MinBy(candidate => candidate.Distance);
    }

    /// <summary>Returns the only setting with the key's last name, for a key in the wrong section; null if there is not just one.</summary>
    internal static string? FindElsewhere(string key)
    {
        var name = $":{key.Split(':')[^1]}";
        var found = All.Where(setting => setting.EndsWith(name, StringComparison.OrdinalIgnoreCase)).ToList();
        return found is [var only] ? only : null;
    }

    /// <summary>Returns a name without its separators and in upper case, so that its spellings can be compared.</summary>
    internal static string Letters(string name) => string.Concat(name.Where(char.IsAsciiLetterOrDigit)).ToUpperInvariant();

    /// <summary>The Levenshtein distance.</summary>
    internal static int Distance(string one, string other)
    {
        var row = Enumerable.Range(0, other.Length + 1).ToArray();
        for (var i = 1; i <= one.Length; i++)
        {
            var (diagonal, left) = (row[0], i);
            for (var j = 1; j <= other.Length; j++)
            {
                var changed = diagonal + (one[i - 1] == other[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j - 1] = left;
                left = Math.Min(changed, Math.Min(diagonal, left) + 1);
            }

            row[^1] = left;
        }

        return row[^1];
    }

    private static IEnumerable<string> In(string section, params string[] names) => names.Select(name => $"{section}:{name}");

    private static bool IsFree(string part) => part is Item or FreeName;

    private static bool Matches(string[] given, string[] known)
    {
        if (given.Length > known.Length || !given.Zip(known, MatchesPart).All(matches => matches)) return false;
        return given.Length == known.Length || IsFree(known[given.Length]) || IsFree(known[given.Length - 1]);
    }

    private static bool MatchesPart(string given, string known) => known switch
    {
        FreeName => true,
        Item => !SettingsFiles.IsPath(given),
        _ => known.Equals(given, StringComparison.OrdinalIgnoreCase),
    };

    private static string Fill(string[] known, string[] given)
    {
        return SettingNames.Respell(string.Join(':', known.Select((part, index) => Fits(part, index) ? given[index] : part)));

        bool Fits(string part, int index) => index < given.Length && part switch
        {
            FreeName => true,
            Item => given[index].Length > 0 && given[index].All(char.IsAsciiDigit),
            _ => false,
        };
    }
}
