namespace Actors.Testing;

/// <summary>What happens to one request to a <see cref="TestPaymentProvider"/>.</summary>
public enum PaymentFault
{
    /// <summary>No fault. Use it to pass over a request in a script.</summary>
    None = 0,

    /// <summary>The connection breaks, and the request is never executed.</summary>
    LostRequest = 1,

    /// <summary>The request is executed, and the connection breaks before the response.</summary>
    LostResponse = 2,

    /// <summary>The request is in progress until <see cref="TestPaymentProvider.Release"/>. Meanwhile, its key gets 409.</summary>
    Slow = 3,

    /// <summary>The connection breaks, and the request only arrives at <see cref="TestPaymentProvider.Release"/>.</summary>
    Late = 4,

    /// <summary>A gateway answers 401. The provider does not see the request.</summary>
    Unauthorized = 5,

    /// <summary>The request is not executed, and gets 500. So does every repeat with its key.</summary>
    StoredError = 6,

    /// <summary>The request is executed, but gets 500. So does every repeat with its key.</summary>
    StoredErrorAfterExecution = 7,
}
