using static Actors.Tests.Model.Payments.PaymentBuild;

namespace Actors.Tests.Model.Payments;

/// <summary>The sagas of <see cref="PaymentClasses"/> in JSON. One order has generated keys for its charge.</summary>
internal static class PaymentDocuments
{
    internal const string Prefix = "json-";

    private const string Id = "{{id}}";
    private const string Amount = "{{input.amount}}";
    private const string KeyOfAttempt = "{{id}}-{{refusals}}";
    private const string Common = """ "retentionDays": 400, "input": {"amount": "integer", "items": "array", "feeKey": "string"} """;
    private const string ForMinutes = """{"attempts": 3, "delaySeconds": 1800, "delayMaxSeconds": 1800}""";
    private const string ForDays =
        $$"""{"attempts": 3, "delaySeconds": 86400, "delayMaxSeconds": 172800, "retriedCodes": ["{{Declined}}"]}""";

    private static readonly string TimeoutMember = $""" "timeoutSeconds": {(int)PaymentBuild.Timeout.TotalSeconds} """;

    internal static string Of(string definition, PaymentBuild build) => definition[Prefix.Length..] switch
    {
        "invoice" => Invoice(build),
        "order-by-id" => Order(build, key: null, ToJson(build.RefundCharge("{{results.charge.id}}", "{{id}}-refund"))),
        "order-by-reference" => Order(build, KeyOfAttempt, ToJson(build.RefundReference(Id, "{{id}}-refund"))),
        _ => Payouts(build),
    };

    private static string Invoice(PaymentBuild build) => $$"""
        { {{Common}}, "steps": [
          { "name": "charge", "class": "pivot", "do": {{ToJson(build.Charge(Id, Amount, KeyOfAttempt))}}, {{TimeoutMember}},
            "retry": {{ForDays}}, "until": {"name": "paid", "signal": {"id": "string"} }, "continueOn": ["{{Declined}}"] }
        ] }
        """;

    private static string Order(PaymentBuild build, string? key, string refund) => $$"""
        { {{Common}}, "deadlineSeconds": 216000, "steps": [
          { "name": "confirmed", "signal": {"id": "string"}, "timeoutSeconds": 7200, "optional": true },
          { "name": "charge", "do": {{ToJson(build.Charge(Id, Amount, key))}}, "undo": {{refund}}, {{TimeoutMember}},
            "retry": {{ForDays}}, "undoRetry": {{ForMinutes}}, "continueOn": ["{{Declined}}"] },
          { "name": "packed", "signal": {"id": "string"}, "timeoutSeconds": 18000, "optional": true },
          { "name": "ship", "class": "pivot", "do": {{ToJson(build.Charge("{{id}}-shipping", Amount, "{{id}}-shipping"))}},
            {{TimeoutMember}}, "retry": {{ForMinutes}} }
        ] }
        """;

    private static string Payouts(PaymentBuild build) => $$"""
        { {{Common}}, "steps": [
          { "name": "payouts", "forEach": "{{"{{input.items}}"}}", "parallelism": 2,
            "do": {{ToJson(build.Charge(Id, "{{item.amount}}", "{{id}}-{{item.key}}"))}},
            "undo": {{ToJson(build.RefundCharge("{{results.payouts.id}}", "{{id}}-refund-{{index}}"))}},
            {{TimeoutMember}}, "retry": {{ForMinutes}}, "undoRetry": {{ForMinutes}} },
          { "name": "fee", "class": "pivot", "do": {{ToJson(build.Charge(Id, Amount, "{{id}}-{{input.feeKey}}"))}},
            {{TimeoutMember}}, "retry": {{ForMinutes}} }
        ] }
        """;
}
