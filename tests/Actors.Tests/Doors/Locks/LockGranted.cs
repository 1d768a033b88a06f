namespace Actors.Tests.Doors.Locks;

/// <summary>A grant.</summary>
public sealed record LockGranted(string LeaseId, long Token);
