namespace Actors.EntityFrameworkCore;

/// <summary>What decides the place of a waiting message. It has no body, so that a long backlog fits into memory.</summary>
internal sealed record ListedMessage(long Sequence, Guid Id, Guid? Follows, int TypeNumber)
{
    internal bool StartsSaga => Type is MessageType.Start or MessageType.DroppableStart or MessageType.EncryptedSagaStart;

    internal bool MayHaveKey => Type is MessageType.KeyedJob or MessageType.Encrypted;

    private MessageType Type => (MessageType)(TypeNumber % OutboxMessage.ContextFormat);
}
