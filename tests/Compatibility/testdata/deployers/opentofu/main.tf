terraform {
  required_providers {
    # The full address, because conda-forge's package stores the provider under it.
    kubernetes = { source = "registry.terraform.io/hashicorp/kubernetes" }
  }
}

provider "kubernetes" {
  config_path = "kubeconfig"
}

variable "tide" { type = string }
variable "replicas" { type = number }

locals {
  space  = kubernetes_namespace_v1.harbour.metadata[0].name
  labels = { app = "pilot" }
}

resource "kubernetes_namespace_v1" "harbour" {
  metadata { name = "harbour" }
}

resource "kubernetes_config_map_v1" "pilot" {
  metadata {
    name      = "pilot"
    namespace = local.space
  }
  data = merge({ tide = var.tide }, var.tide == "low" ? { warning = "shallow" } : {})
}

resource "kubernetes_secret_v1" "pilot" {
  metadata {
    name      = "pilot"
    namespace = local.space
  }
  data = { tide = var.tide }
}

resource "kubernetes_service_v1" "pilot" {
  metadata {
    name      = "pilot"
    namespace = local.space
  }
  spec {
    selector = local.labels
    port { port = 80 }
  }
}

resource "kubernetes_deployment_v1" "pilot" {
  metadata {
    name      = "pilot"
    namespace = local.space
  }
  spec {
    replicas = var.replicas
    selector { match_labels = local.labels }
    template {
      metadata { labels = local.labels }
      spec {
        container {
          name  = "pilot"
          image = "localhost/pilot:${var.tide}"
        }
      }
    }
  }
}

# This resource type takes its types from the server's OpenAPI document, and writes with server-side apply.
resource "kubernetes_manifest" "berth" {
  manifest = {
    apiVersion = "harbour.example/v1"
    kind       = "Berth"
    metadata   = { name = "pilot", namespace = local.space }
    spec       = { tide = var.tide }
  }
}
