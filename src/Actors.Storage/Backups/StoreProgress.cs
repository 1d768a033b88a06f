namespace Actors.Storage.Backups;

/// <summary>How far a backup, restore or import is.</summary>
/// <param name="Step">What is being done, such as "Copying records".</param>
/// <param name="Amount">How much of it is done, such as "12,000 of 50,000"; empty at its start.</param>
internal sealed record StoreProgress(string Step, string Amount = "");
