namespace Actors;

/// <summary>
/// Why a request was refused or failed. The HTTP API returns the name in kebab case as the problem's <c>code</c>: <c>LockHeld</c> is
/// <c>lock-held</c>. Silos and clients exchange the number. Names and numbers are never reused.
/// </summary>
public enum ActorsErrorCode
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>A parameter, header or member is missing, unknown, of the wrong type or out of range.</summary>
    InvalidRequest = 1,

    /// <summary>The body is not JSON.</summary>
    MalformedJson = 2,

    /// <summary>The body or the state is larger than the limit.</summary>
    TooLarge = 3,

    /// <summary>The name or key is invalid.</summary>
    InvalidKey = 4,

    /// <summary>What the request names does not exist.</summary>
    NotFound = 5,

    /// <summary>Another activation has written the record, so this request wrote nothing. Retry it.</summary>
    Fenced = 6,

    /// <summary>The outcome of the request is unknown. Retry it with the same request id.</summary>
    OutcomeUnknown = 7,

    /// <summary>The service is temporarily unavailable. Retry later.</summary>
    Unavailable = 8,

    /// <summary>The request id was already used with a different body.</summary>
    RequestIdReused = 9,

    /// <summary>The stored version does not match the request's <c>If-Match</c> or <c>If-None-Match</c>.</summary>
    PreconditionFailed = 10,

    /// <summary>The request needs a precondition, such as <c>If-Match</c>.</summary>
    PreconditionRequired = 11,

    /// <summary>The fencing token is not the current one.</summary>
    StaleFencingToken = 12,

    /// <summary>The path does not support the request's method or content type.</summary>
    NotSupported = 13,

    /// <summary>The cursor is invalid.</summary>
    InvalidCursor = 14,

    /// <summary>The events after the cursor were already deleted.</summary>
    CursorExpired = 15,

    /// <summary>Another transaction has locked the row in the database. Nothing was written. Retry when it has ended.</summary>
    RowHeld = 16,

    /// <summary>The service is overloaded. Nothing was done. Retry later.</summary>
    Overloaded = 17,

    /// <summary>A web page from another site sent the request.</summary>
    CrossSiteRequest = 18,

    /// <summary>The request's host name is not allowed. This protects against DNS rebinding.</summary>
    HostNotAllowed = 19,

    /// <summary>Another owner holds the lock.</summary>
    LockHeld = 20,

    /// <summary>The lease has ended, or does not belong to this lock.</summary>
    LeaseExpired = 21,

    /// <summary>The lock's queue is full.</summary>
    TooManyWaiters = 22,

    /// <summary>The lock is in use in another mode.</summary>
    LockModeConflict = 23,

    /// <summary>The session has ended or never existed. What belonged to it is released.</summary>
    SessionEnded = 24,

    /// <summary>The session already holds the maximum number of locks.</summary>
    TooManyLocks = 25,

    /// <summary>The request was part of a deadlock and was chosen as the victim.</summary>
    Deadlock = 26,

    /// <summary>Another holder already waits for an upgrade. Each would wait for the other.</summary>
    UpgradeConflict = 27,

    /// <summary>The store was restored, and no lock is granted until the leases from before have ended. Retry later.</summary>
    Recovering = 28,

    /// <summary>The candidate is not the leader.</summary>
    NotLeader = 30,

    /// <summary>The role already has the maximum number of candidates.</summary>
    TooManyCandidates = 31,

    /// <summary>The partition group has a different number of partitions.</summary>
    PartitionsDiffer = 36,

    /// <summary>The membership has ended. Other members may own its partitions.</summary>
    NotMember = 37,

    /// <summary>The partition group already has the maximum number of members.</summary>
    TooManyMembers = 38,

    /// <summary>No entity type with this name is registered.</summary>
    UnknownEntityType = 40,

    /// <summary>The entity type has no command with this name.</summary>
    UnknownCommand = 41,

    /// <summary>The body does not match the command.</summary>
    InvalidCommand = 42,

    /// <summary>The entity's handler refused the command. <see cref="Refusal.Reason"/> has the handler's own code.</summary>
    CommandRefused = 43,

    /// <summary>The request was undone before it arrived, so it will never be executed.</summary>
    AlreadyUndone = 44,

    /// <summary>The entity already keeps the tokens of the maximum number of fences.</summary>
    TooManyFences = 45,

    /// <summary>The command would give the entity more timers than it can have.</summary>
    TooManyTimers = 46,

    /// <summary>
    /// The application's own code has thrown: a handler, or the callback that gives a user rights. Nothing was changed. The refusal is not
    /// stored, so you can repeat the request after a fix.
    /// </summary>
    HandlerFailed = 47,

    /// <summary>The handler would continue a chain of sends that is too long or too wide. Nothing was changed.</summary>
    SendLoop = 48,

    /// <summary>No saga definition with this name is registered.</summary>
    UnknownSagaDefinition = 50,

    /// <summary>A saga with this id was started with different input.</summary>
    SagaInputDiffers = 51,

    /// <summary>The saga has reached its pivot or has ended, and cannot be cancelled.</summary>
    SagaNotCancellable = 52,

    /// <summary>The action is not possible in the saga's status.</summary>
    SagaActionConflict = 53,

    /// <summary>A saga definition in JSON cannot work. The fact "pointer" says where (RFC 6901).</summary>
    InvalidSagaDefinition = 54,

    /// <summary>The version of the saga definition exists with other content, or its name belongs to a class.</summary>
    SagaDefinitionConflict = 55,

    /// <summary>The version of the saga definition cannot be deleted, because it has sagas that have not ended.</summary>
    SagaDefinitionInUse = 56,

    /// <summary>The saga whose result an endpoint of the application has awaited was compensated or terminated.</summary>
    SagaFailed = 57,

    /// <summary>The subscription has stopped because events that it needs were deleted.</summary>
    SubscriptionStopped = 60,

    /// <summary>The subscription has a destination and a subscriber wants to handle its events, or the other way round.</summary>
    SubscriptionConflict = 61,

    /// <summary>Silos must not call the address.</summary>
    AddressNotAllowed = 70,

    /// <summary>The silos have no key to sign requests with.</summary>
    SigningKeyMissing = 71,

    /// <summary>The request has no valid credentials.</summary>
    NotAuthenticated = 80,

    /// <summary>The caller's rights do not allow the request.</summary>
    NotAllowed = 81,

    /// <summary>The token of a service is not valid, or was used before.</summary>
    InvalidToken = 82,

    /// <summary>The filter or the order of a query is invalid, or does not match the members of the state.</summary>
    InvalidQuery = 90,

    /// <summary>The entity type has no index for the query. The fact "declaration" has the attribute to add.</summary>
    IndexMissing = 91,

    /// <summary>The index of the query is not complete yet. Retry later.</summary>
    IndexBuilding = 92,

    /// <summary>Entities may be missing from the result of a query, because their states cannot be read.</summary>
    QueryIncomplete = 93,

    /// <summary>
    /// The entity's stored state does not fit its type in this build. The refusal is not stored: repeat the request after a fix.
    /// </summary>
    StateUnreadable = 95,

    /// <summary>
    /// The request was carried out earlier, or the saga has run, and a purge has removed the outcome. Nothing happens again.
    /// </summary>
    Purged = 96,

    /// <summary>The saga has not ended, so it cannot be purged.</summary>
    SagaNotEnded = 97,

    /// <summary>The schedule can never run, for example because of its cron expression or its time zone.</summary>
    InvalidSchedule = 100,

    /// <summary>The schedule's last run has not ended.</summary>
    ScheduleBusy = 101,

    /// <summary>A database cannot be added, drained or removed now. The detail names the obstacle.</summary>
    StoreChangeRefused = 110,

    /// <summary>The entity has not reached the version of a read: it belongs to another entity, or was lost in a restore.</summary>
    VersionAhead = 111,

    /// <summary>A batch has not sent this item, because it has reached a limit or an earlier command must be repeated first.</summary>
    NotAttempted = 112,

    /// <summary>The key has too few permits of a rate limit. The fact "retryAfterSeconds" says when it has them.</summary>
    RateLimited = 125,

    /// <summary>The record belongs to another tenant, or a call with a tenant has asked for something that covers all tenants.</summary>
    OtherTenant = 130,
}
