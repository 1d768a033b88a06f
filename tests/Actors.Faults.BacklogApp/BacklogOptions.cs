namespace Actors.Faults.BacklogApp;

/// <summary>The section <c>Backlog</c>, which the test sets.</summary>
internal sealed class BacklogOptions
{
    /// <summary>Has the journals, the brake, and the books if they are in SQLite.</summary>
    public string Folder { get; set; } = "";

    /// <summary>The database of the books. Null for SQLite.</summary>
    public string? Postgres { get; set; }

    public int Slots { get; set; }

    public int Rate { get; set; }

    public int Hold { get; set; }
}
