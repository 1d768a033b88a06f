using Actors.Clustering;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Actors.Tests.Clustering;

public sealed class MembershipAddressTests
{
    // Npgsql's default writes an error where the library of Kerberos is missing, as in Microsoft's images.
    [Theory]
    [InlineData("Host=db.invalid", GssEncryptionMode.Disable)]
    [InlineData("postgres://actors@db.invalid/actors?gssencmode=require", GssEncryptionMode.Require)]
    public async Task Kerberos_is_used_only_if_the_address_asks_for_it(string address, GssEncryptionMode expected)
    {
        await using var membership = new PostgresMembership(Options.Create(new ClusteringOptions { Postgres = address }));

        Assert.Equal(expected, new NpgsqlConnectionStringBuilder(membership.Source.ConnectionString).GssEncryptionMode);
    }
}
