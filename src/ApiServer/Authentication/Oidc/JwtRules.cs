using System.Security.Cryptography;
using System.Text;
using Keelson.ApiServer.Authentication.Configuration;
using Keelson.Cel;
using Keelson.Objects.Rules;
using Keelson.Rpc.Certificates;
using static Keelson.ApiServer.Authentication.Configuration.AuthenticationConfiguration;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>
/// Checks an AuthenticationConfiguration, and compiles its expressions (apiserver,
/// pkg/apis/apiserver/validation/validation.go).
/// </summary>
internal sealed class JwtRules
{
    private const int IssuersMax = 64;
    private const string Both = "claim and expression can't both be set";
    private const string Neither = "claim or expression is required";

    private readonly FieldFaults _errors = new();
    private readonly Dictionary<object, ConfiguredExpression> _compiled = [];

    /// <summary>Returns the expressions, by the part of the configuration that has each.</summary>
    /// <param name="configuration">Read from a file, or made from flags.</param>
    /// <param name="own">The issuers of service accounts, which no other may pose as.</param>
    /// <exception cref="FormatException">It is invalid.</exception>
    public static Dictionary<object, ConfiguredExpression> Compile(
        AuthenticationConfiguration configuration, IReadOnlyList<string> own)
    {
        var rules = new JwtRules();
        rules.Check(configuration, own);
        ConfigurationText.ThrowIfAny(rules._errors, nameof(AuthenticationConfiguration));
        return rules._compiled;
    }

    private static string? ValidateUrl(string text) =>
        !Uri.TryCreate(text, UriKind.Absolute, out Uri? url) || url.Scheme != "https" ? "URL scheme must be https"
        : url.UserInfo.Length > 0 ? "URL must not contain a username or password"
        : url.Query.Length > 1 ? "URL must not contain a query"
        : url.Fragment.Length > 1 ? "URL must not contain a fragment"
        : null;

    private static string? ValidateCABundle(string text)
    {
        try
        {
            if (text.Length > 0)
            {
                CertificatePem.ReadAuthorities([Encoding.UTF8.GetBytes(text)]);
            }

            return null;
        }
        catch (CryptographicException)
        {
            return "data does not contain any valid RSA or ECDSA certificates";
        }
    }

    private void Check(AuthenticationConfiguration configuration, IReadOnlyList<string> own)
    {
        var all = FieldPath.Of("jwt");
        if (configuration.Jwt.Count > IssuersMax)
        {
            _errors.TooMany(all, configuration.Jwt.Count, IssuersMax);
            return;
        }

        foreach ((int index, JwtSection section) in configuration.Jwt.Index())
        {
            CheckIssuer(section.Issuer, all.At(index).Child("issuer"), own);
            CheckClaimRules(section.ClaimValidationRules, all.At(index).Child("claimValidationRules"));
            CheckMappings(section, all.At(index).Child("claimMappings"));
            CheckUserRules(section.UserValidationRules, all.At(index).Child("userValidationRules"));
        }

        CheckDistinct(configuration.Jwt, all, "issuer.url", static section => section.Issuer.Url);
        CheckDistinct(configuration.Jwt, all, "issuer.discoveryURL", static section => section.Issuer.DiscoveryUrl);
        if (configuration.Anonymous is { Enabled: false, Conditions: { Count: > 0 } conditions })
        {
            _errors.Invalid(
                FieldPath.Of("anonymous", "conditions"),
                conditions.ConvertAll(static condition => condition.Path),
                "enabled should be set to true when conditions are defined");
        }
    }

    private void CheckDistinct<T>(List<T> items, FieldPath field, string? child, Func<T, string> read)
    {
        HashSet<string> seen = [];
        foreach ((int index, string value) in items.Select(read).Index())
        {
            if (value.Length > 0 && !seen.Add(value))
            {
                _errors.Duplicate(child is null ? field.At(index) : field.At(index).Child(child), value);
            }
        }
    }

    private void CheckIssuer(IssuerSection issuer, FieldPath field, IReadOnlyList<string> own)
    {
        Require(issuer.Url.Length > 0, field.Child("url"));
        _errors.InvalidIf(field.Child("url"), issuer.Url, issuer.Url.Length == 0 ? null
            : own.Contains(issuer.Url) ? $"URL must not overlap with disallowed issuers: [{string.Join(' ', own)}]"
            : ValidateUrl(issuer.Url));
        _errors.InvalidIf(field.Child("discoveryURL"), issuer.DiscoveryUrl, issuer.DiscoveryUrl.Length == 0 ? null
            : issuer.DiscoveryUrl.TrimEnd('/') == issuer.Url.TrimEnd('/') ? "discoveryURL must be different from URL"
            : ValidateUrl(issuer.DiscoveryUrl));
        CheckAudiences(issuer, field);
        _errors.InvalidIf(
            field.Child("certificateAuthority"), "<omitted>", ValidateCABundle(issuer.CertificateAuthority));
        Forbid(field.Child("egressSelectorType"), issuer.EgressSelectorType, "this server has no egress selector");
    }

    private void CheckAudiences(IssuerSection issuer, FieldPath field)
    {
        FieldPath all = field.Child("audiences");
        Require(issuer.Audiences.Count > 0, all, $"at least one {all} is required");
        Require(!issuer.Audiences.Contains(""), all.At(Math.Max(0, issuer.Audiences.IndexOf(""))));
        CheckDistinct(issuer.Audiences, all, child: null, static audience => audience);
        _errors.InvalidIf(
            field.Child("audienceMatchPolicy"),
            issuer.AudienceMatchPolicy,
            (issuer.Audiences.Count, issuer.AudienceMatchPolicy) switch
            {
                ( > 1, not "MatchAny") => "audienceMatchPolicy must be MatchAny for multiple audiences",
                (1, not ("" or "MatchAny")) => "audienceMatchPolicy must be empty or MatchAny for single audience",
                _ => null,
            });
    }

    private void CheckClaimRules(List<ClaimRule> rules, FieldPath all)
    {
        foreach ((int index, ClaimRule rule) in rules.Index())
        {
            FieldPath field = all.At(index);
            Require(rule.Claim.Length + rule.Expression.Length > 0, field, Neither);
            if (rule.Claim.Length > 0)
            {
                _errors.InvalidIf(field, rule.Claim, rule.Expression.Length > 0 ? Both : null);
                Forbid(field.Child("message"), rule.Message, "may not be specified when claim is set");
            }
            else if (rule.Expression.Length > 0)
            {
                Forbid(field.Child("requiredValue"), rule.RequiredValue, "may not be specified when expression is set");
                Compile(rule, rule.Expression, field.Child("expression"));
            }
        }

        CheckDistinct(rules, all, "claim", static rule => rule.Claim);
        CheckDistinct(rules, all, "expression", static rule => rule.Expression);
    }

    private void CheckMappings(JwtSection section, FieldPath field)
    {
        MappingsSection mappings = section.ClaimMappings;
        PrefixedClaimSource name = mappings.Username;
        Require(name.Claim.Length + name.Expression.Length > 0, field.Child("username"), Neither);
        CheckSource(name, field.Child("username"));
        CheckSource(mappings.Groups, field.Child("groups"));
        CheckSource(mappings.Uid, field.Child("uid"));
        foreach ((int index, ExtraMapping extra) in mappings.Extra.Index())
        {
            CheckExtra(extra, field.Child("extra").At(index));
        }

        CheckDistinct(mappings.Extra, field.Child("extra"), "key", static mapping => mapping.Key);
        // Many issuers let anyone enter somebody else's email address.
        object[] checking = [name, .. mappings.Extra, .. section.ClaimValidationRules];
        if (Reads(name, "email") && !checking.Any(part => Reads(part, "email_verified")))
        {
            _errors.Invalid(
                field.Child("username").Child("expression"),
                name.Expression,
                "claims.email_verified must be used in claimMappings.username.expression or "
                + "claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is "
                + "used in claimMappings.username.expression");
        }
    }

    private bool Reads(object part, string claim) =>
        _compiled.GetValueOrDefault(part)?.Program.Selects("claims", claim) == true;

    private void CheckSource(ClaimSource source, FieldPath field)
    {
        if (source is { Claim.Length: > 0, Expression.Length: > 0 })
        {
            _errors.Invalid(field, "", Both);
        }
        else if (source.Expression.Length > 0)
        {
            if (source is PrefixedClaimSource { Prefix: { } prefix })
            {
                _errors.Invalid(field.Child("prefix"), prefix, "may not be specified when expression is set");
            }

            Compile(source, source.Expression, field.Child("expression"));
        }
        else if (source is PrefixedClaimSource { Claim.Length: > 0, Prefix: null })
        {
            _errors.Required(
                field.Child("prefix"),
                "prefix is required when claim is set. It can be set to an empty string to disable prefixing");
        }
    }

    private void CheckExtra(ExtraMapping extra, FieldPath field)
    {
        FieldPath key = field.Child("key");
        string domain = $".{extra.Key.Split('/')[0]}";
        Require(extra.Key.Length > 0, key);
        _errors.InvalidIf(key, extra.Key, extra.Key.Length == 0 ? [] : Names.FaultsOfDomainPath(extra.Key));
        _errors.InvalidIf(key, extra.Key, extra.Key.Any(char.IsUpper) ? "must be lowercase" : null);
        if (domain.EndsWith(".k8s.io", StringComparison.Ordinal)
            || domain.EndsWith(".kubernetes.io", StringComparison.Ordinal))
        {
            _errors.Invalid(
                key, extra.Key, "k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use");
        }

        Compile(extra, extra.ValueExpression, field.Child("valueExpression"));
    }

    private void CheckUserRules(List<UserRule> rules, FieldPath all)
    {
        foreach ((int index, UserRule rule) in rules.Index())
        {
            Compile(rule, rule.Expression, all.At(index).Child("expression"));
        }

        CheckDistinct(rules, all, "expression", static rule => rule.Expression);
    }

    private void Compile(object part, string source, FieldPath field)
    {
        CelEnvironment environment = part is UserRule ? UserMapping.UserEnvironment : UserMapping.ClaimsEnvironment;
        Require(source.Length > 0, field);
        if (source.Length > 0
            && ConfiguredExpression.Compile(source, environment, field, _errors, part is UserRule or ClaimRule)
                is { } compiled)
        {
            _compiled[part] = compiled;
        }
    }

    private void Require(bool isThere, FieldPath field, string detail = "")
    {
        if (!isThere)
        {
            _errors.Required(field, detail);
        }
    }

    private void Forbid(FieldPath field, string value, string why) =>
        _errors.InvalidIf(field, value, value.Length > 0 ? why : null);
}
