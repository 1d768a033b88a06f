using Actors.Commands;
using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;

namespace Actors.Entities;

/// <summary>
/// Takes every command that is sent to an entity. It makes each request take effect at most once, as the README in this folder argues. It
/// runs on the grain's scheduler.
/// </summary>
internal sealed partial class CommandInbox(
    RecordKey key,
    RecordCell<EntityState> cell,
    EntityType type,
    RecordType<EntityState> recordType,
    ISendTargets targets,
    TimeSpan retention,
    TimeProvider time,
    ILogger logger)
{
    private readonly CommandCommits _commits = new(cell, type, retention);

    // Null until the first undo, which most entities never get.
    private Undos? _undos;

    internal static CommandReply Refuse(CommandCall call, RequestIdReusedException exception)
        => new CommandReply.Refused(EntityReceipts.RefuseReuse(call.RequestId!, exception.Receipt));

    /// <summary>Executes a valid call, or answers it as a repeat.</summary>
    internal async Task<CommandReply> ExecuteAsync(CommandCall call)
    {
        try
        {
            if (LegacyRequests.HasTwoIds(call))
            {
                if (await LegacyRequests.FindReceiptAsync(cell, call) is { } receipt) return EntityReceipts.Read(receipt);
                call = await LegacyRequests.WithStoredUndoesAsync(cell, call);
            }

            if (_undos?.FindRunning(call.RequestId) is { } undo) await undo;
            if (call.HandledRefusal is { } handled) return await RefuseAsync(call with { RetriedCodes = [] }, handled);
            return await HandleAsync(call);
        }
        catch (RequestIdReusedException exception)
        {
            return Refuse(call, exception);
        }
        catch (OtherTenantException)
        {
            return await RefuseOtherTenantAsync(call);
        }
    }

    /// <summary>Commits a decision that no handler makes, such as an operator's action, unless its call is a repeat.</summary>
    /// <exception cref="RequestIdReusedException">The request id belongs to another request. Nothing was written.</exception>
    internal Task<InboxReply> CommitAsync(CommandCall call, CommandDecider decide) => _commits.CommitAsync(call, decide);

    /// <summary>
    /// Refuses a call, unless an earlier attempt has deleted the caller's own entity before the other tenant took the id. The request's
    /// first id is scoped or unique, so that receipt is no other tenant's.
    /// </summary>
    private async Task<CommandReply> RefuseOtherTenantAsync(CommandCall call)
    {
        var request = call.RequestId is null ? null : CommandIdentities.Of(call, type, retention, EntityReceipts.Read, Tenants.Current);
        ActorsContext.Empty.Enter();
        if (request is null) await cell.ConfirmAsync();
        else if (await cell.FindReceiptAsync(request.Id) is { } receipt && request.Fits(receipt)) return request.Read(receipt);
        return new CommandReply.Refused(Tenants.OtherTenant);
    }

    private async Task<CommandReply> HandleAsync(CommandCall call)
    {
        EntityState? decidedOn = null;
        try
        {
            var command = type.Read(call.Command, call.Body, out var unreadable, call.IsStored);
            if (unreadable?.Thrown is { } ofCommand) LogUpgradeFailed(ofCommand, key, call.Command);
            if (command is null) return await RefuseAsync(call, unreadable!);

            var request = RequestOf(call, command, CalledBy.Current, Metadata.Current);
            CommandDecider execute = (image, now) =>
            {
                decidedOn = image.State;
                var decision = EntityMachine.Execute(image, request, now);
                EntityReceipts.RequireStorable(call, decision, image.State);
                return decision;
            };
            if (call.Undoes is { } undoes)
            {
                _undos ??= new Undos(key, cell, _commits, logger);
                return (await _undos.ExecuteAsync(call, undoes, execute)).Reply;
            }

            var result = await _commits.CommitAsync(call, execute);
            if (result.Reply is CommandReply.Refused { Refusal.Thrown: { } ofState }) LogUpgradeFailed(ofState, key, call.Command);
            if (call.Following is null || result.IsRepeat || result.Reply is not CommandReply.Done done) return result.Reply;
            return done with { Following = await ExecuteFollowingAsync(call) };
        }
        catch (RecordTooLargeException exception)
        {
            var fitsLater = exception.Bytes - SendList.BytesFlowing(decidedOn?.Sends) <= exception.BytesMax;
            if (fitsLater) return await RefuseAsync(call, SendList.Backlog);

            var tooLarge = new Refusal(ActorsErrorCode.TooLarge, $"{exception.Message} Nothing was changed.")
                .With("bytes", exception.Bytes)
                .With("bytesMax", exception.BytesMax);
            return await RefuseAsync(call, tooLarge);
        }
        catch (Exception exception) when (exception is not (RecordFaultException or RequestIdReusedException or OtherTenantException))
        {
            // An earlier attempt may have been executed, and have left the state on which the handler throws. Its receipt answers then.
            var reply = await RefuseAsync(call, HandlerFailures.Refuse(call.Command, exception, type.HasSecrets(call.Command)));
            if (reply is not CommandReply.Refused { Refusal.Code: ActorsErrorCode.HandlerFailed }) return reply;

            LogCommandFailed(exception, key, call.Command);
            if (call.KnowsHandlerFailures) return reply;
            throw;
        }
    }

    /// <summary>
    /// Refuses a command that this build cannot execute, unless an earlier attempt has a receipt. Another build could accept the same
    /// request, so the refusal is final only when it is stored.
    /// </summary>
    private async Task<CommandReply> RefuseAsync(CommandCall call, Refusal refusal)
    {
        var refused = new CommandReply.Refused(refusal);
        if (call.RequestId is null) return refused;

        var result = await _commits.CommitAsync(call, (_, _) => Decide.Keep<EntityState, CommandReply>(refused));
        return result.Reply;
    }

    /// <summary>Returns the replies to the commands that were executed. The first call has succeeded, so only a doubt is thrown.</summary>
    private async Task<CommandReply[]> ExecuteFollowingAsync(CommandCall first)
    {
        var started = time.GetTimestamp();

        // Taken now, because the commands can be applied again in the flow of another one.
        var (caller, metadata) = (CalledBy.Current, Metadata.Current);
        var following = new FollowingCommands(
            first, type, recordType, (call, command) => RequestOf(call, command, caller, metadata), retention, metadata?.Context?.Caller);
        try
        {
            var replies = await cell.ExecuteAsync(following.Execute);
            foreach (var reply in replies) EntityInstruments.Executed(type.Name, reply, time.GetElapsedTime(started));
            return replies;
        }
        catch (Exception exception) when (exception is not RecordFaultException { Code: ActorsErrorCode.OutcomeUnknown })
        {
            // Nothing was written. The caller sends the next command alone, and learns the reason if it lasts.
            return [];
        }
    }

    private EntityRequest RequestOf(CommandCall call, EntityCommand command, CalledBy caller, Metadata? metadata)
    {
        return new EntityRequest
        {
            Id = key.Key,
            Command = command,
            Lifetime = type.Lifetime,
            IsShared = type.IsShared,
            IfVersion = call.IfVersion,
            IfExists = call.IfExists,
            Fence = call.Fence,
            SentAt = call.SentAt,
            Sender = call.SentAt is null ? null : caller.Name,
            Chain = caller.Chain,
            Metadata = metadata,
            Targets = targets,
        };
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The command '{Command}' of '{Key}' was refused, because an upgrade has thrown.")]
    private partial void LogUpgradeFailed(Exception exception, RecordKey key, string command);

    [LoggerMessage(Level = LogLevel.Error, Message = "The command '{Command}' of '{Key}' failed. Nothing was changed.")]
    private partial void LogCommandFailed(Exception exception, RecordKey key, string command);
}
