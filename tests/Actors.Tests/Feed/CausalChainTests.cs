using Actors.Feed;
using Actors.Records;

namespace Actors.Tests.Feed;

/// <summary>Stored sends, sagas and events have these texts and ids.</summary>
public sealed class CausalChainTests
{
    [Theory]
    [InlineData(2, 6, " 0a1b2c3d", """{"hops":2,"width":6,"path":" 0a1b2c3d"}""")]
    [InlineData(7, 0, null, """{"hops":7,"width":0}""")]
    public void A_chain_has_its_stored_form(int hops, int width, string? path, string stored)
    {
        var chain = new CausalChain(hops, width, path);

        Assert.Equal(stored, StateJson.Write<CausalChain?>(chain));
        Assert.Equal(chain, StateJson.Read<CausalChain>(stored));
    }

    [Fact]
    public void A_send_has_its_stored_mark()
        => Assert.Equal(new CausalChain(1, 3, " e1d0acb8"), CausalChain.None.OfSend(sends: 3, "entity/invoice", "issue"));

    [Theory]
    [InlineData("11111111-1111-8011-8111-111111110003", 3, 1, false)]
    [InlineData("11111111-1111-8411-8111-111103e80006", 6, 1000, false)]
    [InlineData("11111111-1111-8c11-8111-111100020001", 1, 2, true)]
    [InlineData("11111111-1111-4c11-8111-111100020001", 0, 1, false)]
    public void A_stored_id_carries_its_chain(string stored, int hops, int width, bool hasEnvelope)
    {
        var id = Guid.Parse(stored);
        var created = EventIds.Create(hops, hasEnvelope, width);

        Assert.Equal((new CausalChain(hops, width), hasEnvelope), (CausalChain.Of(id), EventIds.HasEnvelope(id)));
        Assert.Equal((new CausalChain(hops, width), hasEnvelope), (CausalChain.Of(created), EventIds.HasEnvelope(created)));
    }
}
