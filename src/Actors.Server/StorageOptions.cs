namespace Actors.Hosting;

/// <summary>Where state is kept. Section <c>Actors</c>, keys <c>Data</c> and <c>Storage</c>.</summary>
internal sealed class StorageOptions
{
    /// <summary>The folder of the SQLite file: <c>Actors:Data</c>. Default: data.</summary>
    internal string Data { get; init; } = LocalStorePlace.DataFolder.DefaultPath;

    /// <summary><c>Actors:Storage:Provider</c>. Default: Sqlite when embedded, else Postgres.</summary>
    internal StorageProvider Provider { get; init; }

    /// <summary>The PostgreSQL databases: <c>Actors:Storage:Databases:0..n</c>, or <c>ConnectionStrings:actors_postgres</c> alone.</summary>
    internal IReadOnlyList<string> Databases { get; init; } = [];

    /// <summary>How long to wait for PostgreSQL at the start: <c>Actors:Storage:StartTimeout</c>. 0 to 1 h. Default: 30 s.</summary>
    internal TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether to use a PostgreSQL that may lose acknowledged writes, or whose clock is far off. A warning is logged then.
    /// <c>Actors:Storage:AllowUnsafe</c>. Default: false.
    /// </summary>
    internal bool AllowUnsafe { get; init; }

    /// <summary>Whether to take over databases of another cluster: <c>Actors:Storage:AllowOtherCluster</c>. Default: false.</summary>
    internal bool AllowOtherCluster { get; init; }
}

/// <summary>The kind of store.</summary>
internal enum StorageProvider
{
    Unknown = 0,

    /// <summary>One file on this machine.</summary>
    Sqlite = 1,

    /// <summary>One or more PostgreSQL databases.</summary>
    Postgres = 2,

    /// <summary>State is lost when the process ends.</summary>
    Memory = 3,
}
