namespace Actors.Records;

/// <summary>A state that must be able to grow without a caller, who could be told that it is too large.</summary>
internal interface IReservesRoom
{
    /// <summary>How many bytes of the record's limit must stay free. Implement it explicitly, so that it is not stored.</summary>
    int Bytes { get; }
}
