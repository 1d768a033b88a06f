namespace Actors.Upgrades;

/// <summary>The models that were compiled with release 0.5.0 or 0.6.0.</summary>
internal static class LegacyModel
{
    /// <summary>Their receipts are a shared type with this name.</summary>
    internal const string ReceiptEntity = "Actors.Receipt";
}
