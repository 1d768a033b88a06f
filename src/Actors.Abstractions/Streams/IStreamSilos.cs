namespace Actors.Streams;

/// <summary>What a publisher needs to know about the silos that store and deliver its events.</summary>
internal interface IStreamSilos
{
    /// <summary>False if one of them runs 0.2.0, or has not yet said which release it runs.</summary>
    bool SupportEnvelopes { get; }
}
