using Actors.Testing;
using Xunit;

namespace Bank.Tests;

public sealed class ContractTests
{
    // Fails if a changed type cannot read what was stored, and says what to declare. Commit contracts.json when the test changes it.
    [Fact]
    public void Stored_data_stays_readable() => ActorsContracts.Verify(typeof(Account).Assembly, "contracts.json");
}
