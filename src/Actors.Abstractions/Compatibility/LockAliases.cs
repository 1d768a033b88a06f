using System.Collections.Immutable;
using System.ComponentModel;
using Actors.Records;

namespace Actors.Locks;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LockAliases
{
    extension(LockRules)
    {
        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(AcquireLock command) => LockRules.Validate(command);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(BreakLock command) => LockRules.Validate(command);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(ConvertLock command) => LockRules.Validate(command);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(ReleaseLock command) => LockRules.Validate(command);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(RenewLock command) => LockRules.Validate(command);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(RevokeLock command) => LockRules.Validate(command);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(SetLockPermits command) => LockRules.Validate(command);
    }

    [Obsolete("Use the properties: the record has more of them."), EditorBrowsable(EditorBrowsableState.Never)]
    public static void Deconstruct(this LockTicket ticket, out long epoch, out long sequence)
    {
        epoch = ticket.Epoch;
        sequence = ticket.Sequence;
    }
}

[Obsolete("Use GrainTypes.Lock and LockRules.ValidateName."), EditorBrowsable(EditorBrowsableState.Never)]
public static class LockName
{
    public const string Kind = GrainTypes.Lock;

    public static Refusal? Refuse(string? name) => LockRules.ValidateName(name);
}

[Obsolete("Use Page<LockDescription>."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LockPage(ImmutableArray<LockDescription> Items, string? NextCursor, Refusal? Refusal = null)
{
    public static implicit operator LockPage(Page<LockDescription> page) => new(page.Items, page.NextCursor, page.Refusal);
}
