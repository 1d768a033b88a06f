namespace Actors.Sagas.Checks;

/// <summary>Compares the results that the lambdas of a saga class read with those that its steps give.</summary>
/// <remarks>
/// A mistake with a handle is a fault. One with a name in quotes is a fault only if no new saga could complete, because releases without
/// this check ran such classes. Otherwise it is a warning.
/// </remarks>
/// <param name="blueprint">The class's steps.</param>
/// <param name="isNewest">Whether new sagas start with it. The sagas of an earlier version may all be past the mistake.</param>
/// <param name="versions">All classes with the same saga name.</param>
internal sealed class ResultCheck(SagaBlueprint blueprint, bool isNewest, IReadOnlyList<SagaBlueprint> versions)
{
    private SagaPlan Plan => blueprint.Plan;

    /// <summary>Returns the mistakes. Also tells the blueprint the replies of its commands, and which results are read.</summary>
    internal List<ResultFinding> Run()
    {
        var forward = blueprint.Code.Select(step => new SagaCode(step.Do)).ToList();
        foreach (var (step, code) in Plan.Steps.Zip(blueprint.Code)) InferReply(step, code.Command);

        var backward = blueprint.Code.Select(step => new SagaCode(step.Undo)).ToList();
        var reads = forward.Concat(backward).SelectMany(code => code.Reads).Where(ReadsKnownResult).ToList();
        foreach (var read in reads) blueprint.Results.NoteRead(read.Name);

        List<ResultFinding> findings = [.. ValueCheck.WarnOfUnread(blueprint.Results, reads), .. ValueCheck.WarnOfHiddenFields(reads)];
        for (var i = 0; i < forward.Count; i++)
        {
            findings.AddRange(Check(new Place(i, IsUndo: false, forward[i])));
            findings.AddRange(Check(new Place(i, IsUndo: true, backward[i])));
        }

        return [.. findings.OrderByDescending(finding => finding.IsFault).DistinctBy(finding => finding.Text)];
    }

    private bool ReadsKnownResult(ResultRead read) => read.Type is not null && blueprint.Results.Find(read.Name) is not null;

    private void InferReply(SagaPlanStep step, Delegate? command)
    {
        if (command is null || new SagaCode([command]).Reply is not { } reply) return;
        if (blueprint.Results.Find(step.Name) is { Type: null }) blueprint.Results.Infer(step.Name, reply);
    }

    private IEnumerable<ResultFinding> Check(Place place)
    {
        var step = Plan.Steps[place.Step];
        var reader = place.IsUndo ? $"The undo of the step '{step.Name}'" : $"The step '{step.Name}'";
        foreach (var read in place.Code.Reads)
        {
            if (ReadsKnownResult(read) && ValueCheck.ExplainRead(read) is { } loss) yield return new($"{reader} {loss}", IsFault: true);
            if (FindMistake(place, read) is not { } mistake) continue;
            var isSure = read.ByHandle && !(mistake.MayBeUnreached && read.IsInHelper);
            yield return new ResultFinding($"{reader} {mistake.Text}", isSure || StopsEverySaga(place, read));
        }
    }

    private Mistake? FindMistake(Place place, ResultRead read)
    {
        // A helper that asks before it reads is made for steps and versions with and without the result.
        var asksFirst = read.IsInHelper
            && (read.Type is null || place.Code.Reads.Any(other => other.Name == read.Name && other.Kind == ReadKind.HasResult));
        if (blueprint.Results.Find(read.Name) is not { } source)
        {
            if (asksFirst && versions.Any(version => version.Results.Find(read.Name) is not null)) return null;
            return new Mistake($"reads '{read.Name}', but no step or signal has a result of that name. {blueprint.Results.Allowed}");
        }

        if (!place.IsUndo && ExplainOrder(place.Step, source.Step) is { } early)
        {
            return asksFirst ? null : new Mistake($"reads '{read.Name}', {early}", MayBeUnreached: true);
        }

        return read.Kind == ReadKind.RefusalOf ? FindImpossibleRefusal(read) : FindWrongType(place, read, source);
    }

    private Mistake? FindImpossibleRefusal(ResultRead read)
    {
        if (Plan.Steps.Any(step => step.Name == read.Name && (step.ContinueOn is not null || step.Until is not null))) return null;
        return new Mistake(
            $"asks for the refusal of '{read.Name}', but the saga never goes on after one. Name a step with ContinueOn or Until.",
            MayBeUnreached: true);
    }

    private string? ExplainOrder(int reader, int source)
    {
        if (source == reader) return "which it gives itself. Read it in a later step.";
        if (Plan.Steps[reader].Group is { } group && Plan.Steps[source].Group == group)
        {
            return $"which runs at the same time. Move one of them out of the group '{group}'.";
        }

        return source > reader ? "which comes later. Change the order of the steps." : null;
    }

    private static Mistake? FindWrongType(Place place, ResultRead read, ResultSource source)
    {
        if (read.Type is null) return null;
        var isOwnUndo = place.IsUndo && source.IsLoop && source.Step == place.Step;
        if (read.ByHandle && isOwnUndo != (read.Kind == ReadKind.ItemResult))
        {
            var advice = isOwnUndo ? "but gets only the result of its item. Use ItemResult" : "but is not that loop's undo. Use Result";
            return new Mistake($"reads '{read.Name}' with {read.Kind}, {advice}.", MayBeUnreached: true);
        }

        if (source.TypeFor(isOwnUndo) is not { } written) return null;

        // A name in quotes can be read as any type that its JSON fits, such as a record with fewer members.
        var fits = read.ByHandle ? written.IsAssignableTo(read.Type) : !ResultTypes.Conflict(written, read.Type);
        if (fits) return null;
        return new Mistake($"reads a wrong type. {ResultTypes.ExplainMismatch(read.Name, written, read.Type)} Use one type.");
    }

    /// <summary>An undo and a branch may never run, a loop may have no items, and a saga need not fail.</summary>
    private bool StopsEverySaga(Place place, ResultRead read)
    {
        var alwaysRuns = !place.IsUndo && Plan.Steps[place.Step] is { When: null, Parallelism: null, FailCode: null };
        return isNewest && alwaysRuns && read is { IsUnconditional: true, Type: not null };
    }

    private sealed record Place(int Step, bool IsUndo, SagaCode Code);

    /// <param name="Text">The sentence without its subject.</param>
    /// <param name="MayBeUnreached">Whether the same read is right for another step, which a shared helper may serve in another
    /// branch.</param>
    private sealed record Mistake(string Text, bool MayBeUnreached = false);
}

/// <summary>A mistake in a saga class. A fault keeps the silo from starting; anything else is logged.</summary>
internal sealed record ResultFinding(string Text, bool IsFault);
