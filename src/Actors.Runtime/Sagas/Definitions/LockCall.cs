namespace Actors.Sagas.Definitions;

/// <summary>The name of the lock that a step takes.</summary>
internal sealed class LockCall : JsonCall
{
    internal LockCall(DefinitionPart name, PlaceholderScope scope)
        : base(scope)
    {
        Key = Templates.Text(name, PlaceholderUse.Text);
        if (Templates.Placeholders.Count == 0 && Names.Validate("lock name", name.Text) is { } wrong) throw name.Fault(wrong.Detail);
    }

    internal override string Kind => SagaCommand.LockKind;

    internal override SagaCommand Make(SagaValues values) => new(Kind, Key(values), "claim", "");
}
