namespace Actors.Hosting;

/// <summary>Is registered beside a store that is not on a server, so that the start can check it without opening it.</summary>
internal abstract record LocalStorePlace
{
    private LocalStorePlace()
    {
    }

    /// <summary>The full path of the file. Null for memory, and for an empty path, which has a message of its own.</summary>
    internal string? FilePath => this switch
    {
        DataFolder { Path: not "" } folder => Path.GetFullPath(Path.Combine(folder.Path ?? DataFolder.DefaultPath, "actors.db")),
        OwnFile file => Path.GetFullPath(file.Path),
        _ => null,
    };

    /// <summary>The process's memory.</summary>
    internal sealed record Memory : LocalStorePlace;

    /// <summary>The folder of <c>Actors:Data</c>. Its path is null if that is not set.</summary>
    internal sealed record DataFolder(string? Path) : LocalStorePlace
    {
        internal const string DefaultPath = "data";
    }

    /// <summary>The file of <c>UseSqlite</c>.</summary>
    internal sealed record OwnFile(string Path) : LocalStorePlace;
}
