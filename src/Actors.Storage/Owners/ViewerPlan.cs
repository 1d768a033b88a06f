namespace Actors.Storage;

/// <summary>Chooses between the rows of a viewer and the index of a query's conditions. README.md in this folder has the costs.</summary>
internal static class ViewerPlan
{
    /// <summary>The number of rows that a count without a limit wants.</summary>
    internal const int All = int.MaxValue;

    private const int FirstBudget = 128;
    private const int Growth = 4;

    /// <summary>Returns whether the query should read the viewer's rows.</summary>
    /// <param name="countVisible">Counts the viewer's rows up to a number.</param>
    /// <param name="indexSuffices">Whether that many entries of the query's own index give its result.</param>
    internal static bool ViewerLeads(Func<int, long> countVisible, Func<int, bool> indexSuffices)
    {
        foreach (var budget in Budgets())
        {
            if (countVisible(budget) < budget) return true;
            if (indexSuffices(budget * Growth)) return false;
        }

        return true;
    }

    /// <inheritdoc cref="ViewerLeads"/>
    internal static async Task<bool> ViewerLeadsAsync(Func<int, Task<long>> countVisible, Func<int, Task<bool>> indexSuffices)
    {
        foreach (var budget in Budgets())
        {
            if (await countVisible(budget).ConfigureAwait(false) < budget) return true;
            if (await indexSuffices(budget * Growth).ConfigureAwait(false)) return false;
        }

        return true;
    }

    /// <summary>Whether a listing has a condition with an index. Otherwise the viewer's rows are its result, in their order.</summary>
    internal static bool HasChoice(RecordQuery query) => query is not { Tag: null, Status: null };

    /// <summary>The query for the rows that a listing's own index gives, before any is left out.</summary>
    internal static RecordQuery Candidates(RecordQuery query)
        => query with { Viewer = null, Status = query.Tag is null ? query.Status : null };

    /// <summary>The query for the rows of a viewer that a query may have to read.</summary>
    internal static RecordQuery Visible(RecordQuery query, int budget)
        => query with { Tag = null, Status = null, After = null, Before = null, CountMax = budget };

    /// <summary>The SQL that returns whether the first rows of an index end it, or have as many matches as are wanted.</summary>
    /// <param name="candidates">Selects the rows in the order of the index.</param>
    /// <param name="matches">The condition for such a row <c>r</c>.</param>
    /// <param name="budget">The placeholder of the number of rows to read.</param>
    /// <param name="wanted">The placeholder of the number of matches.</param>
    internal static string Suffices(string candidates, string matches, string budget, string wanted)
        => $"select count(*) < {budget} or count(*) filter (where {wanted} <= {budget} and {matches}) >= {wanted} "
            + $"from ({candidates} limit {budget}) r";

    private static IEnumerable<int> Budgets()
    {
        for (var budget = FirstBudget; budget <= int.MaxValue / Growth; budget *= Growth) yield return budget;
    }
}
