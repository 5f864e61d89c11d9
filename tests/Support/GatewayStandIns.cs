namespace Keelson.Support;

/// <summary>Definitions with the names of the Gateway API's kinds. They have no schema, and so no defaults.</summary>
public static class GatewayStandIns
{
    /// <param name="hasTlsRoutes">Releases before 1.5 serve no v1 of that kind.</param>
    public static string Write(bool hasTlsRoutes = true) => string.Join(
        "\n---\n",
        Define("GatewayClass", "gatewayclasses", "v1", "Cluster"),
        Define("Gateway", "gateways", "v1"),
        Define("HTTPRoute", "httproutes", "v1"),
        Define("GRPCRoute", "grpcroutes", "v1"),
        hasTlsRoutes ? Define("TLSRoute", "tlsroutes", "v1") : "",
        Define("BackendTLSPolicy", "backendtlspolicies", "v1"),
        Define("ReferenceGrant", "referencegrants", "v1beta1"));

    private static string Define(string kind, string plural, string version, string scope = "Namespaced") => $$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata:
          name: {{plural}}.gateway.networking.k8s.io
          annotations: {api-approved.kubernetes.io: "unapproved, a stand-in for tests"}
        spec:
          group: gateway.networking.k8s.io
          scope: {{scope}}
          names: {plural: {{plural}}, kind: {{kind}} }
          versions:
          - name: {{version}}
            served: true
            storage: true
            subresources: {status: {} }
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} }
        """;
}
